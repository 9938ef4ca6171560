/** The smallest application: one Muster dependency and no settings. */
@NullMarked
package dev.muster.examples.hello;

import org.jspecify.annotations.NullMarked;
