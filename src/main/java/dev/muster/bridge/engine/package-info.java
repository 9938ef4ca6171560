/**
 * Stores bridges and runs them. A bridge copies instances between a namespace and another registry,
 * in both directions.
 *
 * <p>{@code BridgeWriter} stores a bridge's definition, on any node. On the leader, {@code
 * BridgeJobs} repeats a <em>pass</em> of {@code BridgeSync} for each bridge. A pass lists both
 * sides, lets {@code CopyPlan} compute the differences, and applies them with {@code ImportWriter}
 * and {@code ExportWriter}.
 *
 * <p>An <em>original</em> is an instance that registered itself, and a <em>copy</em> is one that a
 * bridge wrote. An <em>import</em> is a copy in Muster, and an <em>export</em> is a copy in the
 * other registry. A <em>listing</em> is the other registry's list of instances, which may be stale.
 */
@NullMarked
package dev.muster.bridge.engine;

import org.jspecify.annotations.NullMarked;
