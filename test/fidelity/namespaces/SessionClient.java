import java.io.*;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.zookeeper.*;
import org.apache.zookeeper.client.*;
public class SessionClient {
  // StaticHostProvider without the shuffle, so that the first server is the client's own.
  static class H implements HostProvider {
    List<InetSocketAddress> l = new ArrayList<>();
    int cur = -1, last = -1;
    H(String s) {
      for (String h : s.split(",")) l.add(new InetSocketAddress(h, 2181));
    }
    public int size() {
      return l.size();
    }
    public InetSocketAddress next(long d) {
      cur = (cur + 1) % l.size();
      boolean sl = cur == last && d > 0;
      if (last == -1)
        last = 0;
      if (sl)
        try {
          Thread.sleep(d);
        } catch (Exception e) {
        }
      return l.get(cur);
    }
    public void onConnected() {
      last = cur;
    }
    public boolean updateServerList(Collection<InetSocketAddress> a, InetSocketAddress c) {
      return false;
    }
  }
  static ZooKeeper open(String hosts, int to, boolean ro, boolean say) throws Exception {
    CountDownLatch c = new CountDownLatch(1);
    ZooKeeper z = new ZooKeeper(hosts, to, e -> {
      if (say)
        System.out.println("EV " + System.currentTimeMillis() + " " + e.getState());
      if (e.getState().name().contains("Connected"))
        c.countDown();
    }, ro, new H(hosts));
    c.await(6, TimeUnit.SECONDS);
    return z;
  }
  public static void main(String[] a) throws Exception {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
    ZooKeeper z = null;
    for (String s; (s = in.readLine()) != null;) {
      String[] w = s.split(" ");
      String r;
      try {
        switch (w[0]) {
          case "open":
            z = open(w[1], Integer.parseInt(w[2]), Boolean.parseBoolean(w[3]), w.length > 4);
            r = "ok " + z.getState() + " " + z.getSessionTimeout();
            break;
          case "close":
            z.close();
            r = "ok";
            break;
          case "read":
            r = "ok " + new String(z.getData("/" + w[1], false, null));
            break;
          case "set":
            z.setData("/" + w[1], w[2].getBytes(), -1);
            r = "ok";
            break;
          case "delete":
            z.delete("/" + w[1], -1);
            r = "ok";
            break;
          case "create":
            z.create("/" + w[1], w[2].getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE,
                w.length > 3 ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
            r = "ok";
            break;
          default:
            r = "?";
        }
      } catch (KeeperException.NoNodeException e) {
        r = "ok none";
      } catch (Exception e) {
        r = "ERR " + e.getMessage();
      }
      System.out.println("R " + r);
      System.out.flush();
    }
    System.exit(0);
  }
}
