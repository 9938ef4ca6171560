/** The commands for services, their instances and hosts. */
@NullMarked
package dev.muster.cli.discovery;

import org.jspecify.annotations.NullMarked;
