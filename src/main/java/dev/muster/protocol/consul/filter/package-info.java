/** The expression language of the {@code filter} parameter. */
@NullMarked
package dev.muster.protocol.consul.filter;

import org.jspecify.annotations.NullMarked;
