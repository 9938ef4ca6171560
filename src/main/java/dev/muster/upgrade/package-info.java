/**
 * Brings the data of every earlier release to its current form. No other package, apart from the
 * state machine and its codecs, knows an earlier form.
 */
@NullMarked
package dev.muster.upgrade;

import org.jspecify.annotations.NullMarked;
