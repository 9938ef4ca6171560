/** The commands for items and namespaces. */
@NullMarked
package dev.muster.cli.config;

import org.jspecify.annotations.NullMarked;
