/** {@code muster run}, which configures, registers and restarts any program. */
@NullMarked
package dev.muster.cli.run;

import org.jspecify.annotations.NullMarked;
