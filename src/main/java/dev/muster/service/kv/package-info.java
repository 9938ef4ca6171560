/**
 * Configuration items as a key-value store with Consul's semantics: free key names, transactions,
 * sessions, advisory locks and user events.
 */
@NullMarked
package dev.muster.service.kv;

import org.jspecify.annotations.NullMarked;
