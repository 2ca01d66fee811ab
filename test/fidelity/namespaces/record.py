"""Usage: record.py RECORDING [SCENE...]. Records scenes again with run.py; by default, all."""

import datetime
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

RESULT = re.compile(r"^ *[\d.]+ (.+?) +(ok|ERR) (.*?) *\(([\d.]+)s\)$", re.MULTILINE)
OPERATION = re.compile(r"(?:\S+: )?(set|read|create|delete|member) ")


def read_steps(commands, output):
    """Pairs each command with its result in the output of run.py."""
    results = RESULT.findall(output)
    for command in commands:
        step = {"command": command}
        if operation := OPERATION.match(command):
            printed, status, text, seconds = results.pop(0)
            assert printed == command, output
            if status == "ERR":
                step["outcome"] = "unknown" if re.search("deadline|timed out|stopped|ConnectionLoss", text) else "fail"
                step["error"] = text.removeprefix("Error: ")
            else:
                step["outcome"] = "ok"
                if operation[1] == "read":
                    step["value"] = None if text in ("", "none") else text
            step["ms"] = round(float(seconds) * 1000)
        yield step


def write_recording(path, recording):
    path.write_text(re.sub(r'\{\n\s+"command"', '{ "command"', json.dumps(recording, indent=2)) + "\n")


def record(path, names):
    recording = json.loads(path.read_text())
    scenes = {scene["name"]: scene for scene in recording["scenes"]}
    for name in names or scenes:
        commands = [step["command"] for step in scenes[name]["steps"]]
        with tempfile.TemporaryDirectory() as directory:
            Path(directory, "scene.cap").write_text("\n".join(commands))
            run = [sys.executable, Path(__file__).resolve().with_name("run.py"), "scene.cap", directory[-4:]]
            output = subprocess.check_output(run, cwd=directory, text=True)
        print(output)
        scenes[name].update(date=str(datetime.date.today()), steps=list(read_steps(commands, output)))
    write_recording(path, recording)


if __name__ == "__main__":
    record(Path(sys.argv[1]), sys.argv[2:])
