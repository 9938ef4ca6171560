package dev.muster.protocol.rest;

import dev.muster.config.Outcome;
import dev.muster.config.item.Publication;
import dev.muster.core.State;
import dev.muster.ledger.Precondition;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the resources of the config service share: its words in those of HTTP. */
public final class ConfigProblems {
  public static final String AUTHOR = "author";
  public static final String MESSAGE = "message";
  public static final Set<String> WRITE_PARAMETERS = Set.of(AUTHOR, MESSAGE);

  private ConfigProblems() {}

  public static ServiceException of(Outcome.Refused refused) {
    ServiceException problem = new ServiceException(code(refused.reason()), refused.detail());
    refused.facts().forEach(problem::with);
    return refused.actual() < 0 ? problem : problem.with("actual", refused.actual());
  }

  /** Of one item among several. */
  public static ServiceException of(Outcome.Refused refused, String item) {
    return of(new Outcome.Refused(
            refused.reason(), item + ": " + refused.detail(), refused.actual(), refused.facts()))
        .with("item", item);
  }

  private static ErrorCode code(Outcome.Reason reason) {
    return switch (reason) {
      case UNKNOWN_NAMESPACE -> ErrorCode.UNKNOWN_NAMESPACE;
      case UNKNOWN_ITEM -> ErrorCode.UNKNOWN_ITEM;
      case UNKNOWN_RELEASE -> ErrorCode.UNKNOWN_RELEASE;
      case UNKNOWN_SCHEMA -> ErrorCode.UNKNOWN_SCHEMA;
      case UNKNOWN_ROLLOUT -> ErrorCode.UNKNOWN_ROLLOUT;
      case ROLLOUT_UNDER_WAY -> ErrorCode.ROLLOUT_UNDER_WAY;
      case REVIEW_NEEDED -> ErrorCode.REVIEW_NEEDED;
      case FROZEN -> ErrorCode.FROZEN;
      case UNKNOWN_REQUEST -> ErrorCode.UNKNOWN_CHANGE_REQUEST;
      case REQUEST_ENDED -> ErrorCode.CHANGE_REQUEST_ENDED;
      case REQUEST_CHANGED -> ErrorCode.CHANGE_REQUEST_CHANGED;
      case OWN_REQUEST -> ErrorCode.OWN_CHANGE_REQUEST;
      case BASE_MOVED -> ErrorCode.BASE_MOVED;
      case UNKNOWN_PROPERTY -> ErrorCode.UNKNOWN_PROPERTY;
      case INVALID_CONTENT -> ErrorCode.INVALID_CONTENT;
      case SCHEMA_VIOLATION -> ErrorCode.SCHEMA_VIOLATION;
      case INVALID_SCHEMA -> ErrorCode.INVALID_SCHEMA;
      case ITEMS_VIOLATE_SCHEMA -> ErrorCode.ITEMS_VIOLATE_SCHEMA;
      case INVALID_PATCH -> ErrorCode.INVALID_JSON;
      case UNSUPPORTED_FORMAT -> ErrorCode.UNSUPPORTED_FORMAT;
      case INAPPLICABLE_CHANGE -> ErrorCode.INAPPLICABLE_CHANGE;
      case ALREADY_EXISTS -> ErrorCode.ALREADY_EXISTS;
      case REVISION_CONFLICT -> ErrorCode.REVISION_CONFLICT;
      case NAMESPACE_NOT_EMPTY -> ErrorCode.NAMESPACE_NOT_EMPTY;
      case NAMESPACE_NOT_GONE -> ErrorCode.NAMESPACE_NOT_GONE;
      case SUBTREE_TOO_LARGE -> ErrorCode.SUBTREE_TOO_LARGE;
      case DATA_BUDGET -> ErrorCode.DATA_BUDGET_EXCEEDED;
      case NAMESPACE_FULL -> ErrorCode.NAMESPACE_FULL;
      case CONTENTION -> ErrorCode.CONTENTION;
    };
  }

  /** Who writes, and why: {@code ?author=} and {@code ?message=}. */
  public static Publication publication(RoutingContext context, Query query) {
    String author = Authenticator.author(context, query.text(AUTHOR, ""));
    return new Publication(author, query.text(MESSAGE, "")).checked();
  }

  /** The write's condition, from its headers. */
  public static Precondition precondition(RoutingContext context) {
    EntityTag.Condition condition = EntityTag.condition(context);
    if (condition instanceof EntityTag.Condition.Absent) {
      return new Precondition.Absent();
    }
    if (condition instanceof EntityTag.Condition.Present) {
      return new Precondition.Present();
    }
    if (condition instanceof EntityTag.Condition.Revision revision) {
      return new Precondition.Modified(revision.revision());
    }
    return new Precondition.None();
  }

  /** The namespace that a path names, {@code /api/v1/namespaces/{namespace}/...}. */
  public static String namespace(RequestPath path) {
    String name = path.segment(3);
    if (!NamespaceNodes.isName(name)) {
      throw new ServiceException(
          ErrorCode.INVALID_NAME, "A namespace name must be " + NamespaceNodes.NAME_RULE + ".");
    }
    return name;
  }

  /** Demands that the namespace exists. */
  public static void demand(State state, String namespace) {
    if (!NamespaceNodes.exists(state, namespace)) {
      throw unknownNamespace(namespace).at(state);
    }
  }

  public static ServiceException unknownNamespace(String namespace) {
    return new ServiceException(
        ErrorCode.UNKNOWN_NAMESPACE,
        "Namespace '" + namespace + "' does not exist. Create it first.");
  }

  /** What was written; throws why it was not. */
  public static Outcome.Written written(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw of(refused);
    }
    return (Outcome.Written) outcome;
  }

  public static int status(Outcome.Written written) {
    return written.effect() == Outcome.Effect.CREATED ? 201 : 200;
  }

  /** {@code created}, {@code replaced} or {@code unchanged}. */
  public static String result(Outcome.Written written) {
    return written.effect().name().toLowerCase(Locale.ROOT);
  }

  /** The answer to a deletion. */
  public static HttpResult deleted(Outcome outcome, String name) {
    return deleted(outcome, name, null);
  }

  public static HttpResult deleted(Outcome outcome, String name, @Nullable List<String> warnings) {
    if (outcome instanceof Outcome.Refused refused) {
      throw of(refused);
    }
    long revision = ((Outcome.Deleted) outcome).revision();
    return HttpResult.of(200)
        .withRevision(revision)
        .withJson(new Deleted(name, revision, "deleted", warnings));
  }

  /** What became of a deletion. */
  record Deleted(String name, long revision, String result, @Nullable List<String> warnings) {}
}
// LEGACY
