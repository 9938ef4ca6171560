/** Roles, their bindings to principals, and authorization decisions. */
@NullMarked
package dev.muster.access.role;

import org.jspecify.annotations.NullMarked;
