/** Connects the engines in the subpackages to the clients for each type of bridge. */
@NullMarked
package dev.muster.bridge;

import org.jspecify.annotations.NullMarked;
