/** What all HTTP protocols share: credentials, proxies, request limits and response encoding. */
@NullMarked
package dev.muster.protocol.http;

import org.jspecify.annotations.NullMarked;
