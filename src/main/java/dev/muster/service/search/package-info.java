/** Text search of items and instances across namespaces. */
@NullMarked
package dev.muster.service.search;

import org.jspecify.annotations.NullMarked;
