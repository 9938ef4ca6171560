/**
 * Authentication, role-based authorization and rate limiting. This package holds the limits and the
 * storage layout that its subpackages share.
 */
@NullMarked
package dev.muster.access;

import org.jspecify.annotations.NullMarked;
