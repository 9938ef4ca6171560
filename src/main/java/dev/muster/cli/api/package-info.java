/** Reaches a cluster through its REST API, and reports its errors. */
@NullMarked
package dev.muster.cli.api;

import org.jspecify.annotations.NullMarked;
