/** Authorizes and audits the operations on a namespace's Git source. */
@NullMarked
package dev.muster.gitsource.service;

import org.jspecify.annotations.NullMarked;
