/** Authentication, proxy support, request limits and response encoding for all HTTP protocols. */
@NullMarked
package dev.muster.protocol.http;

import org.jspecify.annotations.NullMarked;
