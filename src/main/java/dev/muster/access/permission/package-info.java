/** The parts of a permission: verbs, resource addresses and the grants that combine them. */
@NullMarked
package dev.muster.access.permission;

import org.jspecify.annotations.NullMarked;
