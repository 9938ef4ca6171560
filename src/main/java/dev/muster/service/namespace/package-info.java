/** Namespace settings, and queries over per-namespace data. */
@NullMarked
package dev.muster.service.namespace;

import org.jspecify.annotations.NullMarked;
