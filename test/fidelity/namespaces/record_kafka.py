"""Usage: record_kafka.py RECORDING [SCENE...]. Records scenes on real Kafka; by default, all."""

import datetime
import json
import os
import re
import signal
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
from lab import Lab, sh
from record import write_recording

JARS = os.path.join(os.environ["SERVERS"], "kafka", "*")
JAVA = ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.showDateTime=true"]
CLUSTER_ID = "Y2FwLXR1dG9yLWthZmthIQ"
CONTROLLERS = ["k1", "k2", "k3"]
TOPIC_OPTIONS = {"min.insync.replicas", "unclean.leader.election.enable", "flush.messages"}
LINGER_MS = 5


def milliseconds(duration):
    number, unit = re.fullmatch(r"(\d+)(ms|s|m)", duration).groups()
    return int(number) * {"ms": 1, "s": 1000, "m": 60_000}[unit]


def parse(command):
    """Returns the words and the options of a command, without the client's name."""
    words = re.sub(r"^\w+: ", "", command).split()
    return [word for word in words if "=" not in word], dict(word.split("=") for word in words if "=" in word)


def client_settings(verb, options):
    settings = [f"{name}={options[name]}" for name in ("acks", "retries") if name in options and verb == "append"]
    if "timeout" not in options:
        return settings
    timeout = milliseconds(options["timeout"])
    if verb == "read":
        return [f"default.api.timeout.ms={timeout}"]
    # A producer refuses a delivery timeout below the sum of these two.
    return settings + [f"delivery.timeout.ms={timeout}", f"request.timeout.ms={min(30_000, timeout - LINGER_MS)}"]


class Disk:
    """An ext4 file system in an image file. The image lacks what is only in the page cache."""

    def __init__(self, path):
        self.path, self.image = path, f"{path}.img"
        path.mkdir()
        sh("mkfs.ext4", "-q", self.image, "256M")
        sh("mount", "-o", "loop", self.image, path)

    def lose_power(self):
        sh("cp", "--sparse=always", self.image, f"{self.image}.flushed")
        sh("umount", self.path)
        os.replace(f"{self.image}.flushed", self.image)
        sh("mount", "-o", "loop", self.image, self.path)

    def remove(self):
        sh("umount", self.path)
        os.remove(self.image)


class Cluster:
    def __init__(self, name, options):
        self.options = options
        self.brokers = list("abcde"[: int(options.get("nodes", 3))])
        self.ids = {node: index + 1 for index, node in enumerate(self.brokers + CONTROLLERS)}
        self.lab = Lab(name, len(self.ids)).up()
        self.directory = Path(self.lab.dir)
        self.disks = {}

    def address(self, node):
        return f"{self.lab.ip(self.ids[node])}:9092"

    def configure(self, node):
        role, listener = ("broker", "PLAINTEXT") if node in self.brokers else ("controller", "CONTROLLER")
        settings = {
            "process.roles": role,
            "node.id": self.ids[node],
            "listeners": f"{listener}://{self.address(node)}",
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": ",".join(f"{self.ids[k]}@{self.address(k)}" for k in CONTROLLERS),
            "log.dirs": self.directory / node / "data",
            # The default of 128 MB does not fit in a small heap.
            "log.cleaner.dedupe.buffer.size": 2 << 20,
        }
        path = self.directory / f"{node}.properties"
        path.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        self.prepare("format", CLUSTER_ID, str(path))

    def start(self, nodes):
        """Returns when the brokers begin to register, because simulated ones start at once."""
        logs = {node: self.directory / f"{node}.log" for node in nodes}
        count_starts = lambda node: logs[node].read_text().count("] Incarnation ") if logs[node].exists() else 0
        earlier = {node: count_starts(node) for node in nodes if node in self.brokers}
        for node in nodes:
            self.lab.start(node, self.ids[node], JAVA + ["-cp", JARS, "kafka.Kafka", f"{self.directory / node}.properties"])
        for node, count in earlier.items():
            while count_starts(node) == count:
                assert self.lab.procs[node].poll() is None, f"{node} exited: see {logs[node]}"
                time.sleep(0.2)

    def set_up(self, commands):
        # The client formats the disks, and sees only those that were mounted before it started.
        if any(words[0] == "powerloss" for words, _ in commands):
            for node in self.brokers:
                self.disks[node] = Disk(self.directory / node)
        source = Path(__file__).with_name("KafkaClient.java")
        # Simulated clients share the network of the first node.
        self.client = self.lab.procs["client"] = subprocess.Popen(
            ["ip", "netns", "exec", self.lab.ns(1), *JAVA, "-cp", JARS, source, ",".join(map(self.address, self.brokers))],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=open(self.directory / "client.log", "w"),
            text=True,
            start_new_session=True,
        )
        for node in self.ids:
            self.configure(node)
        self.start(self.ids)
        self.prepare("create", *(f"{name}={value}" for name, value in self.options.items() if name in TOPIC_OPTIONS))
        appends = [self.options | options for words, options in commands if words[0] == "append"]
        for settings in {tuple(client_settings("append", options)) for options in appends}:
            self.prepare("connect", *settings)
        for disk in self.disks.values():
            sh("sync", "--file-system", disk.path)

    def request(self, *words):
        print(*words, file=self.client.stdin, flush=True)
        return self.client.stdout.readline().rstrip("\n").split(" ", 1)

    def prepare(self, *words):
        status, text = self.request(*words)
        assert status == "ok", text

    def operate(self, words, options):
        started = time.monotonic()
        status, text = self.request(*words, *client_settings(words[0], self.options | options))
        if status == "ERR":
            is_unknown = re.match("Timeout|REQUEST_TIMED_OUT|Network|NETWORK", text)
            result = {"outcome": "unknown" if is_unknown else "fail", "error": text}
        elif words[0] == "read":
            result = {"outcome": "ok", "value": text.split() or None}
        else:
            result = {"outcome": "ok"}
        return result | {"ms": round((time.monotonic() - started) * 1000)}

    def run(self, words, options):
        """Runs one command, and returns the fields to record."""
        lab = self.lab
        match words:
            case ["append", _, _] | ["read", _]:
                return self.operate(words, options)
            case ["wait", duration]:
                time.sleep(milliseconds(duration) / 1000)
            case ["settle"]:
                time.sleep(15)
            case ["crash" | "powerloss" as fault, *nodes]:
                for node in nodes:
                    lab.sig(node, signal.SIGKILL)
                for node in nodes:
                    lab.kill(node)
                    if fault == "powerloss":
                        self.disks[node].lose_power()
            case ["restart", *nodes]:
                self.start([node for node in nodes or self.ids if node not in lab.procs])
            case ["pause" | "resume" as action, *nodes]:
                for node in nodes:
                    lab.sig(node, signal.SIGSTOP if action == "pause" else signal.SIGCONT)
            case ["partition", node]:
                lab.isolate(self.ids[node])
            case ["cut", one, other]:
                lab.cut(self.ids[one], self.ids[other])
            case ["delay", one, other, duration]:
                lab.delay(self.ids[one], self.ids[other], milliseconds(duration))
            case ["heal"]:
                lab.heal()
            case _:
                sys.exit(f"Unsupported command: {' '.join(words)}")
        return {}

    def close(self):
        self.lab.close()
        for disk in self.disks.values():
            disk.remove()


def run_scene(name, use, *commands):
    cluster = Cluster(name, parse(use)[1])
    try:
        cluster.set_up([parse(command) for command in commands])
        steps = [{"command": use}]
        for command in commands:
            steps.append({"command": command} | cluster.run(*parse(command)))
            print(json.dumps(steps[-1]), flush=True)
        return steps
    finally:
        cluster.close()


def record(path, names):
    recording = json.loads(path.read_text())
    scenes = {scene["name"]: scene for scene in recording["scenes"]}
    for index, name in enumerate(names or scenes):
        lab_name = f"k{os.getpid()}-{index}-"
        print("##", name, lab_name, flush=True)
        steps = run_scene(lab_name, *(step["command"] for step in scenes[name]["steps"]))
        scenes[name].update(date=str(datetime.date.today()), steps=steps)
        write_recording(path, recording)


if __name__ == "__main__":
    record(Path(sys.argv[1]), sys.argv[2:])
