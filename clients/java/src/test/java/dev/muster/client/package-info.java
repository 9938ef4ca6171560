/**
 * Tests the client against scripted servers, and against a real node that is killed and restarted.
 */
@NullMarked
package dev.muster.client;

import org.jspecify.annotations.NullMarked;
