/** The base of the adapters that serve other products' HTTP protocols. */
@NullMarked
package dev.muster.protocol.http.adapter;

import org.jspecify.annotations.NullMarked;
