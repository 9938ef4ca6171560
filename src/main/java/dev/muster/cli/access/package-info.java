/** The commands for tokens, users and roles. */
@NullMarked
package dev.muster.cli.access;

import org.jspecify.annotations.NullMarked;
