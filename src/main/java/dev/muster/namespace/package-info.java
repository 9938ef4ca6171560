/** The names and tree layout of namespaces, which every domain package may use. */
@NullMarked
package dev.muster.namespace;

import org.jspecify.annotations.NullMarked;
