/** The {@code muster} command. Apart from offline commands, it uses only the REST API. */
@NullMarked
package dev.muster.cli;

import org.jspecify.annotations.NullMarked;
