/** Authorizes and audits the operations on webhooks. */
@NullMarked
package dev.muster.webhook.service;

import org.jspecify.annotations.NullMarked;
