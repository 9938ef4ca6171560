/** Counts the failures that a status code can hide: logged errors and failed outgoing calls. */
@NullMarked
package dev.muster.spring.requests.sources;

import org.jspecify.annotations.NullMarked;
