/** The {@code muster} command. Apart from offline commands, it uses only public APIs. */
@NullMarked
package dev.muster.cli;

import org.jspecify.annotations.NullMarked;
