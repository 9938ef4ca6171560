/** Checks compatibility with the last release. */
package dev.muster.release;
