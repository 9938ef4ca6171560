/** Classes that the starter's packages share. Not part of the API. */
@NullMarked
package dev.muster.spring.internal;

import org.jspecify.annotations.NullMarked;
