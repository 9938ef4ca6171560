/**
 * Effective configuration: the items that apply to an application, layered, merged key by key and
 * with references resolved. The result is a pure function of a {@link dev.muster.store.core.State},
 * so every node computes the same one. {@code docs/guides/effective-configuration.md} has the
 * rules.
 */
@NullMarked
package dev.muster.config.effective;

import org.jspecify.annotations.NullMarked;
