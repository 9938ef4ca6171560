/** The names and tree layout of namespaces, which every domain package may use. */
@NullMarked
package dev.muster.store.namespace;

import org.jspecify.annotations.NullMarked;
