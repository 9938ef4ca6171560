/**
 * Service discovery. Instances are stored under {@code /services/{namespace}/{service}}. This
 * package has the limits and utilities that its subpackages share.
 */
@NullMarked
package dev.muster.discovery;

import org.jspecify.annotations.NullMarked;
