package dev.muster.store.raft.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import org.jgroups.logging.Log;
import org.jgroups.logging.LogFactory;
import org.jgroups.logging.Slf4jLogImpl;

/** Makes JGroups log to SLF4J without probing for Log4j, which the image would have to link. */
@TargetClass(LogFactory.class)
final class LogFactorySubstitution {
  private LogFactorySubstitution() {}

  @Substitute
  public static Log getLog(Class<?> type) {
    return new Slf4jLogImpl(type);
  }
}
