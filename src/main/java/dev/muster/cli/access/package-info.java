/** The commands for tokens, users, roles and the audit log. */
@NullMarked
package dev.muster.cli.access;

import org.jspecify.annotations.NullMarked;
