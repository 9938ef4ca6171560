/** The commands for services and their instances. */
@NullMarked
package dev.muster.cli.discovery;

import org.jspecify.annotations.NullMarked;
